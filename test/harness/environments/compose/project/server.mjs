import { createServer } from 'node:http';

createServer(({ url }, response) => {
  if (url === '/say') console.log('said');
  if (url.startsWith('/keys/')) console.log(url);
  if (url !== '/crash') return response.end('{}');
  console.error('fatal: asked to crash');
  process.exit(3);
}).listen(8000, () => console.log('listening'));
