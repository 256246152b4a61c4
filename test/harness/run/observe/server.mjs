// A register server. n1 has the data, and the other nodes redirect to it. The mode selects a defect.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [node, port, primary, directory, mode] = process.argv.slice(2);
const file = mode === 'shared-file' ? 'data' : `${directory}/data`;
const lines = existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n') : [];
const data = new Map(lines.map((line) => line.split(' ')));
let requests = 0;
if (mode === 'no-start') throw new Error(`wrong password ${process.env.PASSWORD}`);

const server = createServer((request, response) => {
  const [, key, value] = request.url.split('/');
  if (key === 'status') {
    const isWrong = mode === 'conflicts' && node === 'n2' && requests > 5 && requests < 50;
    return response.end(JSON.stringify({ leads: node === 'n1' || isWrong, term: 1, digest: isWrong ? 'b' : 'a' }));
  }
  requests++;
  if (node !== 'n1') return response.writeHead(307, { location: `http://${primary}${request.url}` }).end();
  if (mode === 'leaks' && requests === 10) return response.writeHead(500).end(`no session for ${process.env.PASSWORD}`);
  if (mode === 'leaks' && requests === 20) throw new Error(`ENOSPC for ${process.env.PASSWORD}`);
  if (value !== undefined) {
    appendFileSync(file, `${key} ${value}\n`);
    data.set(key, value);
  }
  return response.end(data.get(key) ?? (mode === 'invents' ? '1000000' : 'null'));
}).listen(Number(port), '127.0.0.1');

process.on('SIGTERM', () => {
  server.close().closeAllConnections();
  setTimeout(() => process.exit(0), mode === 'slow-shutdown' ? 4000 : 0);
});
