import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;

/**
 * Posts the changes of the database `app` with Debezium's embedded engine. Arguments: port, password, sink, the number of
 * threads that post, and the file that signals an incremental snapshot.
 */
void main(String[] args) throws Exception {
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
    // Like a backfill, this kind of incremental snapshot writes nothing to the database.
    "read.only=true",
    "signal.enabled.channels=file",
    "signal.file=" + args[4],
    "signal.poll.interval.ms=200",
    "incremental.snapshot.chunk.size=8192",
  }) settings.setProperty(line.split("=", 2)[0], line.split("=", 2)[1]);
  URL sink = URI.create(args[2]).toURL();
  int threads = Integer.parseInt(args[3]);
  System.setProperty("http.maxConnections", args[3]);
  ExecutorService pool = Executors.newFixedThreadPool(threads);
  DebeziumEngine.create(Json.class).using(settings).notifying((events, committer) -> {
    // The events of one key go to one thread, which keeps their order.
    List<List<ChangeEvent<String, String>>> lanes = new ArrayList<>();
    for (int lane = 0; lane < threads; lane++) lanes.add(new ArrayList<>());
    for (var event : events) lanes.get(Math.floorMod(String.valueOf(event.key()).hashCode(), threads)).add(event);
    CompletableFuture.allOf(lanes.stream()
      .filter(lane -> !lane.isEmpty())
      .map(lane -> CompletableFuture.runAsync(() -> lane.forEach(event -> post(sink, event)), pool))
      .toArray(CompletableFuture[]::new)).join();
    for (var event : events) committer.markProcessed(event);
    committer.markBatchFinished();
  }).build().run();
}

void post(URL sink, ChangeEvent<String, String> event) {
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
