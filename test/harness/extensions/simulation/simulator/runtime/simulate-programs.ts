/** Simulates the programs that its arguments name, and prints their results. Bundled for other versions of Node. */
import { simulateProgram } from './run-program.ts';
import { unclassifiedApis } from './unclassified-apis.ts';

const results = [];
for (const file of process.argv.slice(2)) results.push(await simulateProgram(file));
console.log(JSON.stringify({ results, apis: await unclassifiedApis() }));
