import com.mysql.cj.jdbc.JdbcStatement;
import com.zaxxer.hikari.HikariDataSource;
import module java.sql;

void main(String[] args) throws Exception {
  var env = System.getenv();
  try (var pool = new HikariDataSource()) {
    pool.setJdbcUrl("jdbc:%s://%s:%s/%s?%s"
        .formatted(args[0], env.get("DB_HOST"), env.get("DB_PORT"), env.get("DB_NAME"), env.get("SETTING")));
    pool.setUsername(env.get("DB_USER"));
    pool.setPassword(env.get("DB_PASSWORD"));
    if (env.containsKey("ENDLESS")) cancel(pool);
    else steps(pool);
  }
}

void steps(HikariDataSource pool) throws Exception {
  long id;
  try (var connection = pool.getConnection()) {
    id = insert(connection, "first");
    IO.println("id=" + id);
    connection.setAutoCommit(false);
    insert(connection, "undone");
    connection.rollback();
    insert(connection, "outer");
    nested(connection);
    nested(connection);
  }
  IO.println("before=" + read(pool, id));
  System.in.read();
  IO.println("after=" + read(pool, id));
}

void nested(Connection connection) throws Exception {
  var savepoint = connection.setSavepoint();
  insert(connection, "undone");
  connection.rollback(savepoint);
  connection.commit();
}

long insert(Connection connection, String name) throws Exception {
  try (var insert = connection.prepareStatement("INSERT INTO item (name) VALUES (?)", Statement.RETURN_GENERATED_KEYS)) {
    insert.setString(1, name);
    insert.executeUpdate();
    var keys = insert.getGeneratedKeys();
    keys.next();
    return keys.getLong(1);
  }
}

String read(HikariDataSource pool, long id) throws SQLException {
  try (var connection = pool.getConnection(); var select = connection.prepareStatement("SELECT name FROM item WHERE id = ?")) {
    select.setLong(1, id);
    var rows = select.executeQuery();
    rows.next();
    return rows.getString(1);
  }
}

void cancel(HikariDataSource pool) throws SQLException {
  try (var connection = pool.getConnection(); var statement = connection.createStatement()) {
    // HikariCP would close the connection after a timeout
    var timed = statement.unwrap(JdbcStatement.class);
    timed.setQueryTimeout(1);
    try {
      timed.executeQuery(System.getenv("ENDLESS"));
    } catch (SQLTimeoutException error) {
      IO.println("error=" + error.getMessage());
    }
    var rows = statement.executeQuery("SELECT 'served'");
    rows.next();
    IO.println("next=" + rows.getString(1));
  }
}
