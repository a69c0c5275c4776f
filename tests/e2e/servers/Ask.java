// The registry converts schemas with helpers that only its own package can see.
package org.apache.pulsar.broker.service.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.schema.SchemaRegistryServiceImpl.Functions;
import org.apache.pulsar.broker.service.schema.proto.SchemaInfo;
import org.apache.pulsar.common.policies.data.SchemaCompatibilityStrategy;
import org.apache.pulsar.common.protocol.schema.SchemaData;
import org.apache.pulsar.common.protocol.schema.SchemaStorage;
import org.apache.pulsar.common.protocol.schema.SchemaVersion;
import org.apache.pulsar.common.protocol.schema.StoredSchema;
import org.apache.pulsar.common.schema.LongSchemaVersion;
import org.apache.pulsar.common.schema.SchemaType;

/**
 * Puts questions to the classes of a released broker, for vectors.py. A running broker would refuse to store many of the histories.
 *
 * <p>Usage: Ask QUESTIONS ANSWERS. Both files have one line of JSON for each question.
 */
public class Ask {
  static final String TOPIC = "tenant/namespace/topic";

  /** The registry's operations, and a direct call to PIP-246's checker. */
  enum Operation { REGISTER, TEST, CONSUME, CHECKER }

  record Question(Operation operation, SchemaCompatibilityStrategy strategy, List<Schema> history, Schema proposed) {}

  /** `reused` is the existing version that the registry returned, if any. Only a rejection has a `message`. */
  record Answer(boolean accepted, Long reused, String message) {}

  record Schema(SchemaType type, byte[] data, Map<String, String> properties, long version, boolean deleted) {
    SchemaData toData() {
      return SchemaData.builder().type(type).user("").props(properties).data(data).build();
    }

    StoredSchema toStored() {
      var info = new SchemaInfo().setSchemaId(TOPIC).setUser("").setTimestamp(0).setDeleted(deleted).setSchema(data);
      info.setType(Functions.convertFromDomainType(type));
      Functions.addProps(info, properties);
      return new StoredSchema(info.toByteArray(), new LongSchemaVersion(version));
    }
  }

  /** Holds the history of one topic, and only notes whether the registry adds to it. */
  static class Storage implements SchemaStorage {
    List<StoredSchema> history;
    boolean wasWritten;

    public CompletableFuture<SchemaVersion> put(String key, byte[] value, byte[] hash) {
      wasWritten = true;
      return completedFuture(new LongSchemaVersion(Long.MAX_VALUE));
    }

    public CompletableFuture<StoredSchema> get(String key, SchemaVersion version) {
      var matches = history.reversed().stream().filter(it -> version == SchemaVersion.Latest || it.version.equals(version));
      return completedFuture(matches.findFirst().orElse(null));
    }

    public CompletableFuture<List<CompletableFuture<StoredSchema>>> getAll(String key) {
      return completedFuture(history.stream().map(CompletableFuture::completedFuture).toList());
    }

    public SchemaVersion versionFromBytes(byte[] bytes) {
      return new LongSchemaVersion(ByteBuffer.wrap(bytes).getLong());
    }

    public CompletableFuture<SchemaVersion> delete(String key, boolean force) { throw new UnsupportedOperationException(); }
    public CompletableFuture<SchemaVersion> delete(String key) { throw new UnsupportedOperationException(); }
    public void start() {}
    public void close() {}
  }

  final Storage storage = new Storage();
  final SchemaCompatibilityCheck checker = new ProtobufNativeSchemaAdvancedCompatibilityCheck();
  final SchemaRegistryService registry;

  /** Creates a registry with the broker's default checkers, but with PIP-246. */
  Ask() {
    var settings = new ServiceConfiguration();
    settings.setClusterName("standalone");
    settings.setAdvertisedAddress("127.0.0.1");
    var checkers = new HashSet<>(settings.getSchemaRegistryCompatibilityCheckers());
    checkers.remove(ProtobufNativeSchemaCompatibilityCheck.class.getName());
    checkers.add(checker.getClass().getName());
    registry = SchemaRegistryService.create(storage, checkers, new PulsarService(settings));
  }

  Answer answer(Question question) {
    storage.history = question.history.stream().map(Schema::toStored).toList();
    storage.wasWritten = false;
    var proposed = question.proposed.toData();
    try {
      switch (question.operation) {
        case CHECKER -> checker.checkCompatible(question.history.stream().map(Schema::toData).toList(), proposed, question.strategy);
        case CONSUME -> registry.checkConsumerCompatibility(TOPIC, proposed, question.strategy).get();
        case TEST -> {
          return new Answer(registry.isCompatible(TOPIC, proposed, question.strategy).get(), null, null);
        }
        case REGISTER -> {
          var version = (LongSchemaVersion) registry.putSchemaIfAbsent(TOPIC, proposed, question.strategy).get();
          return new Answer(true, storage.wasWritten ? null : version.getVersion(), null);
        }
      }
      return new Answer(true, null, null);
    } catch (Throwable error) { // Avro overflows the stack on some schemas.
      // Jars that do not fit together must not pass for a rejection.
      for (var cause = error; cause != null; cause = cause.getCause()) {
        if (cause instanceof LinkageError mismatch) {
          throw mismatch;
        }
      }
      while ((error instanceof ExecutionException || error instanceof CompletionException) && error.getCause() != null) {
        error = error.getCause();
      }
      // A message that is cut inside a surrogate pair reaches a client with a `?` in its place.
      var message = new String(String.valueOf(error.getMessage()).getBytes(UTF_8), UTF_8);
      return new Answer(false, null, message);
    }
  }

  public static void main(String[] arguments) throws Exception {
    // The broker's threads would keep the process alive, also after an exception.
    Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });

    var json = new ObjectMapper();
    var broker = new Ask();
    var answers = new ArrayList<String>();
    for (var line : Files.readAllLines(Path.of(arguments[0]))) {
      answers.add(json.writeValueAsString(broker.answer(json.readValue(line, Question.class))));
    }
    Files.write(Path.of(arguments[1]), answers);
    Runtime.getRuntime().halt(0);
  }
}
