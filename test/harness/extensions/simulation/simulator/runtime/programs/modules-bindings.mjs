import { createRequire, syncBuiltinESMExports } from 'node:module';
import querystring, { escape as encode } from 'node:querystring';
import babel, { change, named } from './modules/babel.cjs';
import Anonymous, { Box, count, increment } from './modules/counter.mjs';
import { late } from './modules/cycle-a.mjs';
import data from './modules/data.json' with { type: 'json' };
import * as reexported from './modules/reexport.cjs';
import * as star from './modules/star.mjs';
import { detected } from './modules/untyped/esm.js';

const require = createRequire(import.meta.url);
const __dirname = import.meta.dirname;

console.log(increment(), count, { count }, Reflect.get(star, 'the count'), star.all.count, star.second, late);
console.log(Object.keys(star), Anonymous.name, star.default.name, new Box() instanceof star.Box, new star.Box());
change();
console.log(babel.default, named, babel.named, Object.keys(reexported), reexported.default === babel);
console.log(data === require('./modules/data.json'), detected, this, typeof module, typeof exports);
console.log(import.meta.filename.slice(__dirname.length), import.meta.main, import.meta.resolve('node:fs'));
console.log(import.meta.resolve('./missing.js') === new URL('missing.js', import.meta.url).href);
console.log(/modules-bindings.mjs:\d+:\d+/.exec(new Error('here').stack)[0]);

querystring.escape = () => 'patched';
console.log(encode(' '));
syncBuiltinESMExports();
console.log(encode(' '));

// Each source is a module that imports `count`, and whose default export is printed.
const sources = [
  'export default [((count) => count)(5), (({ a = count }) => a)({}), { count: 7 }.count, { [count]: 8 }]',
  'function f(a = count) { { var count = 5 } return [a, count] } export default f()',
  'let r = []; for (const count of [5]) r.push(count); try { throw 6 } catch (count) { r.push(count) } export default r',
  'let r; count: switch (count) { case 1: let count = 5; r = count; break count } export default r',
  'class A { count = count; static count() { return count } } export default [new A(), A.count()]',
  'let r = 5\ncount\nexport default (r, typeof (function count() { return count })())\nexport { count }',
  'count = 2',
  '({ count } = { count: 2 })',
  "import { missing } from 'node:path'",
  `import { missing } from '${import.meta.resolve('./modules/babel.cjs')}'`,
  'export default (',
];
for (const source of sources) {
  const text = `import { count } from '${import.meta.resolve('./modules/counter.mjs')}';${source}`;
  const loading = import(`data:text/javascript,${encodeURIComponent(text)}`);
  console.log(
    await loading.then(
      (loaded) => loaded.default,
      (error) => error.name,
    ),
  );
}
for (const specifier of ['./modules/counter', './modules', 'missing-package', './modules/data.json', 'node:missing'])
  console.log(await import(specifier).catch((error) => error.code));
console.log((await import('./modules/counter.mjs?again')).count, (await import('./modules/star.mjs')) === star);
