/** A sink for a MysqlSource, which runs in a pod. It prints the id of each inserted row that it is sent. */
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

createServer((request, response) => {
  json(request).then(
    (data) => {
      console.log((data as { after?: { id: number } }).after?.id);
      response.writeHead(204).end();
    },
    () => response.writeHead(400).end(),
  );
}).listen(8080);
