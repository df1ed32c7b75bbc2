import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Properties;

/** Posts the changes of the database `app` with Debezium's embedded engine. Arguments: port, password, sink. */
public class Debezium {
  public static void main(String[] args) throws Exception {
    Properties settings = new Properties();
    for (String line : new String[] {
      "name=bench",
      "connector.class=io.debezium.connector.mysql.MySqlConnector",
      "offset.storage=org.apache.kafka.connect.storage.MemoryOffsetBackingStore",
      "schema.history.internal=io.debezium.relational.history.MemorySchemaHistory",
      "database.hostname=127.0.0.1",
      "database.port=" + args[0],
      "database.user=debezium",
      "database.password=" + args[1],
      "database.ssl.mode=required",
      "database.server.id=4711",
      "database.include.list=app",
      "topic.prefix=bench",
      "snapshot.mode=no_data",
      "include.schema.changes=false",
      "converter.schemas.enable=false",
      // The default of 500 ms would dominate the latency.
      "poll.interval.ms=5",
    }) settings.setProperty(line.split("=", 2)[0], line.split("=", 2)[1]);
    URL sink = new URL(args[2]);
    DebeziumEngine.create(Json.class).using(settings).notifying(event -> post(sink, event)).build().run();
  }

  static void post(URL sink, ChangeEvent<String, String> event) {
    if (event.value() == null) return;
    try {
      HttpURLConnection request = (HttpURLConnection) sink.openConnection();
      request.setDoOutput(true);
      request.setRequestProperty("content-type", "application/json");
      request.getOutputStream().write(event.value().getBytes(StandardCharsets.UTF_8));
      request.getInputStream().close();
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
