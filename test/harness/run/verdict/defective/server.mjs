// A register store. n1 leads and has the data; the others forward to it. Each node journals the writes that it gets.
// On the node VICTIM, DEFECT strikes once, when the wall clock at the start of the process plus its uptime is AT_MS.
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [node, port, directory, primary] = process.argv.slice(2);
const { DEFECT, VICTIM, AT_MS } = process.env;
const data = new Map();

const defects = {
  log: () => console.error('assertion failed: bad index'),
  abort() {
    defects.log();
    process.abort();
  },
  segfault: () => process.kill(process.pid, 'SIGSEGV'),
};
const delayMs = Number(AT_MS) - Date.now();
if (node === VICTIM && delayMs > 0) setTimeout(defects[DEFECT], delayMs);

async function answer(url) {
  const [, key, value] = url.split('/');
  if (key === 'status') return JSON.stringify({ leads: node === 'n1' });
  if (value !== undefined) appendFileSync(`${directory}/journal`, `${url}\n`, { flush: true });
  if (node !== 'n1') return JSON.stringify(await (await fetch(`http://${primary}${url}`)).json());
  if (value !== undefined) data.set(key, value);
  return data.get(key) ?? 'null';
}

createServer(async (request, response) => {
  try {
    response.end(await answer(request.url));
  } catch (error) {
    console.error(`ERROR ${error.message}`);
    response.writeHead(503).end();
  }
}).listen(Number(port), '127.0.0.1');
