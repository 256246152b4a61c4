import { resolve } from 'node:path';
import { activateConfig } from '../config/in-use.ts';
import type { LoadApi } from '../config/load.ts';
import { readAcceptance } from '../findings/kept/accepted.ts';
import { keptFiles, readKept } from '../findings/kept/kept-file.ts';
import { keptLines } from '../findings/kept/output.ts';
import type { KeptResult } from '../findings/kept/result.ts';
import { testAll } from '../findings/kept/test-all.ts';
import { plan } from '../run/plan.ts';
import { defined } from '../support/defined.ts';
import { requireWritable } from '../support/host.ts';
import { painter } from '../support/terminal.ts';
import type { KeptOptions } from './kept-options.ts';

export { keptFiles, nameOfKept } from '../findings/kept/kept-file.ts';

/** Tests one kept finding, like `faultline test`. @throws Error if a file cannot be read */
export async function testKept(
  path: string,
  given: KeptOptions & { readonly signal: AbortSignal },
  loadApi: LoadApi,
): Promise<KeptResult & { readonly explanation: string }> {
  await activateConfig(given.config, loadApi);
  const store = resolve(given.store ?? 'store');
  requireWritable(store);
  const { accepted, warnings } = readAcceptance(given.acceptFile, [...keptFiles(given.findings), ...keptFiles()]);
  const results = await testAll([readKept(path)], {
    store,
    accepted,
    signal: given.signal,
    confirms: () => given.confirm === true,
    withSettings: (request) => plan({ ...request, options: { ...request.options, ...given.options } }).request,
  });
  const result = defined(results[0], 'each finding has a result');
  return { ...result, explanation: [...keptLines(result, store, painter(false)), ...warnings].join('\n') };
}
