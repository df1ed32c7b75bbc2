import com.zaxxer.hikari.HikariDataSource;
import java.sql.SQLException;

/** The same as ../pools.ts, for HikariCP with its default settings. Its ids are negative. */
void main() throws InterruptedException {
  var secret = System.getenv();
  try (var pool = new HikariDataSource()) {
    pool.setJdbcUrl("jdbc:mysql://" + secret.get("host") + "/" + secret.get("database"));
    pool.setUsername(secret.get("username"));
    pool.setPassword(secret.get("password"));
    for (int id = -1; id > -72_000; id--) {
      try (var connection = pool.getConnection(); var statement = connection.createStatement()) {
        statement.execute("INSERT INTO written VALUES (" + id + ")");
        IO.println("hikari " + id + " " + System.currentTimeMillis());
      } catch (SQLException _) {
        // unacknowledged: the next row has another id
      }
      Thread.sleep(100);
    }
  }
}
