// biome-ignore-all lint: the program does what linters forbid
const root = Function('return this')();
sloppyVariable = 1;
(function () {
  'use strict';
  const explicitProperty = 2;
  root.explicitProperty = explicitProperty;
  const typos = [
    () => {
      lastSweep = Date.now();
    },
    () => {
      for (loopVariable of [1]);
    },
    () => {
      [destructured] = [1];
    },
  ];
  for (const typo of typos)
    try {
      typo();
    } catch (error) {
      console.log(String(error));
    }
})();
console.log(sloppyVariable, explicitProperty, typeof lastSweep);

// Each seed defines these again.
Object.defineProperty(Array.prototype, 'last', {
  get() {
    return this.at(-1);
  },
});
Object.defineProperties(String.prototype, { greeting: { value: () => 'hello' } });
console.log([1, 2].last, ''.greeting());
