import { once } from 'node:events';
import http from 'node:http';

const url = `http://127.0.0.1:${process.env.PORT}`;
const failure = (promise) => promise.catch((error) => `${error.name} ${error.cause?.code}`);
console.log(await failure(fetch(url)));

const server = http.createServer((request, response) => {
  if (request.url === '/hang') return;
  if (request.url === '/moved') return void response.writeHead(307, { location: '/' }).end();
  if (request.url === '/cut') return void response.write('part', () => response.destroy());
  request.pipe(response.setHeader('content-type', request.headers['content-type'] ?? 'text/plain'));
});
await once(server.listen(process.env.PORT), 'listening');
const post = (body, path = '/') => fetch(new Request(url + path, { method: 'POST', body, duplex: 'half' }));

const moved = await post('{"a":1}', '/moved');
console.log(moved instanceof Response, moved.headers instanceof Headers, moved.redirected, await moved.json());
const blob = await (await post(new Blob(['a', new Uint8Array(200_000)]))).blob();
console.log(blob.size, (await blob.arrayBuffer()).byteLength, await blob.slice(0, 1).text());
console.log(await (await post(new Blob(['streamed']).stream())).text());
const form = new FormData();
form.set('file', new Blob(['content']), 'name.txt');
console.log(await (await (await post(form)).formData()).get('file').text());
console.log(await failure(fetch(`${url}/hang`, { signal: AbortSignal.timeout(10) })));
console.log(await failure(fetch(`${url}/cut`).then((response) => response.text())));

const { module, instance } = await WebAssembly.instantiate(new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]));
console.log(module instanceof WebAssembly.Module, instance instanceof WebAssembly.Instance);
console.log(await failure(WebAssembly.compile(new Uint8Array(1))));
server.close().closeAllConnections();
