import './modules/dependent.mjs';
import './modules/sibling.mjs';

process.nextTick(() => console.log('tick'));
queueMicrotask(() => console.log('microtask'));
console.log('main');
await new Promise(setImmediate);
const load = () => import('./modules/rejects.mjs').catch((error) => error);
const [first, second] = await Promise.all([load(), load()]);
console.log(first.message, first === second, first === (await load()));
await import('./modules/rejects.mjs');
