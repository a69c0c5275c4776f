//! TLS configuration: trusted roots and client certificates.

use std::error::Error;
use std::path::PathBuf;
use std::sync::Arc;

use rustls::crypto::CryptoProvider;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::CertifiedKey;
use ureq::tls::{Certificate, ClientCert, PrivateKey, TlsConfig};

use super::failure::RequestFailure;
use crate::vfs::{MaxSize, disk};

/// Builds a configuration that trusts the system certificates or `SSL_CERT_FILE`.
///
/// `client_cert_files` are optional PEM files containing a client certificate and its key. Fails if
/// they are unreadable or invalid.
pub fn config(client_cert_files: &[PathBuf]) -> Result<TlsConfig, RequestFailure> {
    let client_cert = read_client_cert(client_cert_files).map_err(|reason| {
        let message = format!("cannot use the client certificate: {reason}");
        let help = "pass PEM files containing the certificate and its unencrypted key: \
                    `--client-cert CERT --client-cert KEY`";
        RequestFailure::new(message, help)
    })?;
    let trusted = rustls_native_certs::load_native_certs().certs;

    Ok(TlsConfig::builder()
        .unversioned_rustls_crypto_provider(Arc::new(crypto_provider()))
        .root_certs(to_ureq_certificates(&trusted).into())
        .client_cert(client_cert)
        .build())
}

/// Reads a certificate chain and key from one or more PEM files. Returns `None` if `files` is
/// empty.
fn read_client_cert(files: &[PathBuf]) -> Result<Option<ClientCert>, Box<dyn Error>> {
    if files.is_empty() {
        return Ok(None);
    }

    let mut contents = Vec::new();
    for file in files {
        contents.push(disk::read(file, MaxSize::default())?);
    }
    let pem = contents.join(&b'\n');

    let chain: Vec<_> = CertificateDer::pem_slice_iter(&pem)
        .filter_map(Result::ok)
        .collect();
    let key = PrivateKeyDer::from_pem_slice(&pem).map_err(|_| "no private key found")?;

    // ureq has its own key and certificate types.
    let ureq_key = PrivateKey::from_pem(&pem)?;
    let client_cert = ClientCert::new_with_certs(&to_ureq_certificates(&chain), ureq_key);

    // ureq panics if the key doesn't match the certificate, so check up front.
    CertifiedKey::from_der(chain, key, &crypto_provider())?;
    Ok(Some(client_cert))
}

#[expect(
    deprecated,
    reason = "ring lacks post-quantum keys, but aws-lc takes minutes to compile"
)]
fn crypto_provider() -> CryptoProvider {
    rustls::crypto::ring::default_provider()
}

fn to_ureq_certificates(certificates: &[CertificateDer<'_>]) -> Vec<Certificate<'static>> {
    certificates
        .iter()
        .map(|certificate| Certificate::from_der(certificate).to_owned())
        .collect()
}
