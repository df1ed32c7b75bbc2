import com.zaxxer.hikari.HikariDataSource;

/** A pool is left open between two queries. Arguments: URL, user, password, seconds. */
void main(String[] args) throws Exception {
  try (var pool = new HikariDataSource()) {
    pool.setJdbcUrl(args[0]);
    pool.setUsername(args[1]);
    pool.setPassword(args[2]);
    query(pool);
    Thread.sleep(1000 * Long.parseLong(args[3]));
    long began = System.currentTimeMillis();
    query(pool);
    IO.println("{\"queriedAt\":" + began + ",\"queryMs\":" + (System.currentTimeMillis() - began) + "}");
  }
}

void query(HikariDataSource pool) throws Exception {
  try (var connection = pool.getConnection(); var statement = connection.createStatement()) {
    statement.execute("SELECT 1");
  }
}
