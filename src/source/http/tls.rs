//! The certificates that are trusted, and the client's own.

use std::path::PathBuf;
use std::sync::Arc;

use rustls::crypto::CryptoProvider;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::CertifiedKey;
use ureq::tls::{Certificate, ClientCert, PrivateKey, TlsConfig};

use super::failure::RequestFailure;
use crate::source::disk;
use crate::source::max_size::MaxSize;

/// Trusts the system's certificates, or those in `SSL_CERT_FILE`. `client_cert` are PEM files with a certificate and its key.
pub fn config(client_cert: &[PathBuf]) -> Result<TlsConfig, RequestFailure> {
    let help = "name PEM files with the certificate and its unencrypted key: `--client-cert CERT --client-cert KEY`";
    let client = (!client_cert.is_empty())
        .then(|| read_client_cert(client_cert))
        .transpose();
    let client = client.map_err(|why| {
        RequestFailure::new(format!("cannot use the client certificate: {why}"), help)
    })?;
    let trusted = rustls_native_certs::load_native_certs().certs;
    let config = TlsConfig::builder().unversioned_rustls_crypto_provider(Arc::new(provider()));
    Ok(config
        .root_certs(convert(&trusted).into())
        .client_cert(client)
        .build())
}

fn read_client_cert(files: &[PathBuf]) -> Result<ClientCert, Box<dyn std::error::Error>> {
    let texts: Result<Vec<_>, _> = files
        .iter()
        .map(|file| disk::read(file, MaxSize::default()))
        .collect();
    let pem = texts?.join(&b'\n');
    let chain: Vec<_> = CertificateDer::pem_slice_iter(&pem)
        .filter_map(Result::ok)
        .collect();
    let key = PrivateKeyDer::from_pem_slice(&pem).map_err(|_| "there is no key")?;
    let client = ClientCert::new_with_certs(&convert(&chain), PrivateKey::from_pem(&pem)?);
    // ureq would panic if they do not fit together.
    CertifiedKey::from_der(chain, key, &provider())?;
    Ok(client)
}

#[expect(
    deprecated,
    reason = "ring lacks post-quantum keys, but aws-lc takes minutes to compile"
)]
fn provider() -> CryptoProvider {
    rustls::crypto::ring::default_provider()
}

fn convert(certificates: &[CertificateDer<'_>]) -> Vec<Certificate<'static>> {
    certificates
        .iter()
        .map(|it| Certificate::from_der(it).to_owned())
        .collect()
}
