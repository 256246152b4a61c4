// biome-ignore-all lint/security/noGlobalEval: programs hide import() from compilers in these ways
const name = './modules/counter.mjs';
const body = 'return import(name)';

void (async () => {
  const expected = await import(name);
  console.log((await new Function('name', 'return import(name)')(name)) === expected);
  console.log((await Function('name', body)(name)) === expected);
  console.log((await eval('import(name)')) === expected);
  console.log((await eval(`import('node:fs')`)).default === require('node:fs'));
  console.log(eval('"import(name)"'), eval(1));
})();
