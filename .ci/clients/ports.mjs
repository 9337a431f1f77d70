// Prints as many free ports as its argument says. They are below those that the system gives to connections, one of which could
// otherwise take a port before its program listens.
import { once } from 'node:events';
import { createServer } from 'node:net';

const servers = [];
while (servers.length < Number(process.argv[2])) {
  const server = createServer().listen(20_000 + Math.floor(Math.random() * 10_000), '127.0.0.1');
  await once(server, 'listening').then(() => servers.push(server), (error) => (error.code === 'EADDRINUSE' ? null : Promise.reject(error)));
}
console.log(servers.map((server) => server.address().port).join(' '));
for (const server of servers) server.close();
