import com.fasterxml.jackson.databind.*;
import java.io.*;
import java.util.*;
import org.apache.avro.*;
import org.apache.avro.data.TimeConversions;
import org.apache.avro.generic.*;
import org.apache.avro.io.*;

/** Writes and reads the examples on standard input, and prints one verdict for each. */
public class Confirm {
    static final GenericData RAW = new GenericData().setFastReaderEnabled(false);
    static final GenericData LOGICAL = new GenericData().setFastReaderEnabled(false);

    public static void main(String[] arguments) throws IOException {
        LOGICAL.addLogicalTypeConversion(new Conversions.DecimalConversion());
        LOGICAL.addLogicalTypeConversion(new TimeConversions.TimestampMillisConversion());
        LOGICAL.addLogicalTypeConversion(new TimeConversions.TimestampMicrosConversion());
        for (JsonNode example : new ObjectMapper().readTree(System.in)) {
            try {
                System.out.println(verdict(example));
            } catch (IOException | RuntimeException error) {
                System.out.println(error.toString().replace('\n', ' '));
            }
        }
    }

    static String verdict(JsonNode example) throws IOException {
        Schema writer = new Schema.Parser().parse(example.get("writer").toString());
        Schema reader = new Schema.Parser().parse(example.get("reader").toString());
        byte[] bytes = write(writer, fromJson(writer, example.get("written")));
        Object sent = read(LOGICAL, writer, writer, bytes);
        boolean isRefused = example.get("impact").asText().equals("refused");

        Object received;
        try {
            received = read(RAW, writer, reader, bytes);
        } catch (AvroTypeException | EOFException error) {
            // Before it compares the item types, Java checks that the data is long enough for the reader's.
            return isRefused ? "confirmed" : "reading fails";
        }
        if (isRefused) {
            var problems = SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getResult().getIncompatibilities();
            return problems.isEmpty() ? "readable" : "readable but incompatible";
        }
        if (!toJson(reader, received).equals(toJson(reader, fromJson(reader, example.get("read"))))) {
            return "reads as " + toJson(reader, received);
        }
        return meaning(sent).equals(meaning(read(LOGICAL, writer, reader, bytes))) ? "unchanged" : "confirmed";
    }

    /** Returns a form in which values of different schemas can be compared. */
    static Object meaning(Object value) {
        if (value instanceof GenericRecord record) {
            var fields = new TreeMap<String, Object>();
            record.getSchema().getFields().forEach(field -> fields.put(field.name(), meaning(record.get(field.pos()))));
            return List.of(record.getSchema().getName(), fields);
        }
        if (value instanceof Map<?, ?> map) return meaning(map.values());
        if (value instanceof Collection<?> items) return items.stream().map(Confirm::meaning).toList();
        if (value instanceof Float || value instanceof Double) return new java.math.BigDecimal(((Number) value).doubleValue()).toString();
        return RAW.toString(value);
    }

    static Object fromJson(Schema schema, JsonNode json) throws IOException {
        return new GenericDatumReader<>(schema, schema, RAW).read(null, DecoderFactory.get().jsonDecoder(schema, json.toString()));
    }

    static String toJson(Schema schema, Object value) throws IOException {
        var out = new ByteArrayOutputStream();
        Encoder encoder = EncoderFactory.get().jsonEncoder(schema, out);
        new GenericDatumWriter<>(schema, RAW).write(value, encoder);
        encoder.flush();
        return out.toString("UTF-8");
    }

    static byte[] write(Schema schema, Object value) throws IOException {
        var out = new ByteArrayOutputStream();
        new GenericDatumWriter<>(schema, RAW).write(value, EncoderFactory.get().directBinaryEncoder(out, null));
        return out.toByteArray();
    }

    static Object read(GenericData model, Schema writer, Schema reader, byte[] bytes) throws IOException {
        return new GenericDatumReader<>(writer, reader, model).read(null, DecoderFactory.get().binaryDecoder(bytes, null));
    }
}
