/** Builds the script behind `harness/cli/quick-check.ts`: the CLI with only the `check` command, as CommonJS. */
import { relative, sep } from 'node:path';
import { type Plugin, rolldown } from 'rolldown';
import { root } from '../support/installation.ts';
import { bundlerOptions } from './options.ts';

/** By importer: the dynamic imports that `canCheckQuickly` rules out. */
const unreachable: Readonly<Record<string, RegExp>> = {
  'harness/cli/main.ts': /\/(maelstrom|prepare|use-config)\.ts$/,
  'harness/cli/commands.ts': /^(?!\.\/check\/)/,
  'harness/cli/check/check.ts': /\/(diagnosis|follow|report)\.ts$/,
  'harness/cli/check/run-checks.ts': /./,
};

const onlyCheck: Plugin = {
  name: 'only-check',
  // The advice on usage errors knows every system and workload, so it comes from the main bundle.
  transform: (code) => code.replace("import('./advice.ts')", "importModule('./advice.js')"),
  resolveDynamicImport(source, importer = '') {
    const pattern = unreachable[relative(root, importer).replaceAll(sep, '/')];
    return pattern?.test(source) ? { id: source, external: true } : undefined;
  },
};

export async function writeCheckScript(dir: string): Promise<void> {
  const plugins = [bundlerOptions.plugins, onlyCheck];
  // yargs uses `import.meta.resolve` only for a kind of config file that faultline does not have.
  const transform = { ...bundlerOptions.transform, define: { 'import.meta.resolve': 'require.resolve' } };
  const script = await rolldown({ ...bundlerOptions, plugins, transform, input: { check: 'harness/cli/main.ts' } });
  const { output } = await script.write({
    dir,
    format: 'cjs',
    strict: true,
    codeSplitting: false,
    entryFileNames: '[name]-[hash].cjs',
    comments: false,
    // Names stay, for stack traces. ASCII needs no decoding.
    minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
  });
  const define = { CHECK_SCRIPT: JSON.stringify(output[0].fileName) };
  const loader = await rolldown({
    ...bundlerOptions,
    transform: { ...bundlerOptions.transform, define },
    input: { 'quick-check': 'harness/cli/quick-check.ts' },
  });
  await loader.write({ dir, format: 'cjs', strict: true, entryFileNames: '[name].cjs' });
}
