/**
 * Runs in a pod. For each input line with a URI and a statement, it connects and prints the resulting rows,
 * or the error's number or code.
 */
import { createInterface } from 'node:readline';
import { createConnection } from 'mysql2/promise';

createInterface(process.stdin).on('line', async (line) => {
  const [uri, sql] = JSON.parse(line);
  try {
    await using client = await createConnection({
      uri,
      allowPublicKeyRetrieval: true,
      multipleStatements: true,
    });
    console.log(JSON.stringify((await client.query(sql))[0]));
  } catch (error) {
    const { errno = 0, code = '' } = error as { errno?: number; code?: string };
    console.log(JSON.stringify(errno > 0 ? errno : code));
  }
});
