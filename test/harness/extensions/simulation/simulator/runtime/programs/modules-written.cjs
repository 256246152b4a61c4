const fs = require('node:fs');

const at = (name) => `${process.env.DATA}/${name}`;
const write = (name, text) => fs.writeFileSync(at(name), text);
function load(name) {
  try {
    delete require.cache[require.resolve(at(name))];
    return require(at(name));
  } catch (error) {
    return error.code ?? error.name;
  }
}

console.log(load('state'));
for (const text of ['{ "count": 1 }', '{ "count": 2 }', '{ "cou']) {
  write('state.json', text);
  console.log(load('state'));
}
fs.unlinkSync(at('state.json'));
console.log(load('state'));

fs.mkdirSync(at('node_modules/plugin'), { recursive: true });
write('node_modules/plugin/package.json', '{ "main": "entry", "type": "module" }');
write('node_modules/plugin/entry.js', 'export const self = typeof this;');
write('a.js', "exports.self = require('plugin').self;");
fs.symlinkSync('a.js', at('link.js'));
console.log(load('link'), require(at('link')) === require(at('a')));

void (async () => {
  console.log(await import(at('b.mjs')).catch((error) => error.code));
  for (const version of [1, 2]) {
    write('b.mjs', `export { self } from './a.js'; export default ${version};`);
    console.log({ ...(await import(`${at('b.mjs')}?${version}`)) });
  }
})();
