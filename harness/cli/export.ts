import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Format } from '../../checkers/history/format.ts';
import { ABSENT, type History } from '../../checkers/history/history.ts';
import type { Value } from '../../checkers/history/operation.ts';
import { plainNames } from '../../checkers/history/plain-names.ts';
import type { ReadOptions } from '../../checkers/history/read-options.ts';
import { factsOf } from '../diagnosis/run-facts.ts';
import { jepsenLines } from '../report/export/jepsen.ts';
import { traceText } from '../report/export/trace.ts';
import { readRunRecord, readVerdictRecord } from '../store/layout.ts';
import { files } from '../store/names.ts';
import { observationsIn } from '../store/observations.ts';
import { readActions } from '../store/read-actions.ts';
import { readHistoryStream } from '../store/read-history-file.ts';
import { UsageError, unknownName } from '../support/errors.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { printable } from '../support/terminal.ts';
import { withCompanion } from './check/kafka-files.ts';
import { requireHistory } from './check/read.ts';
import { renamingOf, renamingOptions } from './check/reading-options.ts';
import { type Command, flag, requiredText, text, warnIgnored } from './command.ts';
import { issueArchive, issueText } from './export-issue.ts';
import { historyPath } from './history-path.ts';
import { storeOption } from './store-option.ts';

const formats = ['jepsen', 'perfetto', 'issue'] as const;

/** `faultline export RUN`: writes the history in another tool's format, or a bug report, to standard output. */
export const exportRun: Command = {
  options: (argv) =>
    renamingOptions(storeOption(argv))
      .positional('run', { type: 'string', describe: "a run directory, 'latest', or a history file" })
      .option('format', {
        choices: formats,
        demandOption: true,
        describe:
          'jepsen: EDN for Knossos, Elle and Jepsen; perfetto: a trace for ui.perfetto.dev; issue: a bug report in Markdown',
      })
      .option('with-data', {
        type: 'boolean',
        describe:
          "issue: a .tar.gz that adds the system file, the schedule, the logs and the nodes' data, which is not redacted",
      })
      .option('key', { type: 'string', describe: 'jepsen: only the operations on this key, as Knossos requires' }),
  async run(args) {
    const path = historyPath(requiredText(args, 'run'), requiredText(args, 'store'));
    const key = text(args, 'key');
    if (key !== undefined && args.format !== 'jepsen') throw new UsageError('--key requires --format jepsen');
    const withData = flag(args, 'with-data');
    if (withData && args.format !== 'issue') throw new UsageError('--with-data requires --format issue');
    if (args.format === 'issue') {
      warnIgnored(args, ['rename', 'ignore'], '--format issue shows the run as it was checked');
      if (withData) await printBytes(await issueArchive(dirname(path)));
      else await print([await issueText(dirname(path))]);
      return exitCodes.pass;
    }
    const history = await historyIn(path, renamingOf(args));
    if (args.format === 'jepsen') await print(inLines(jepsenLines(history, key && keyNamed(key, history))));
    else await print(await traceOf(history, dirname(path)));
    return exitCodes.pass;
  },
};

/** @throws UsageError */
async function historyIn(path: string, renaming: Pick<ReadOptions, 'rename' | 'ignore'>): Promise<History> {
  try {
    const options = { ...renaming, plainNames: false, reuse: 'accept' } as const;
    const read = async (file: string, format?: Format): Promise<History> =>
      requireHistory(
        await readHistoryStream(
          file,
          { ...options, ...(format && { format }) },
          () => undefined,
          new AbortController().signal,
        ),
        file,
      );
    const history = await withCompanion(path, await read(path), read);
    // A stored run keeps its workload's operation names. `get` together with `propose` belongs to the write-once model.
    const operations = history.names.find('propose') === ABSENT ? [] : ['get'];
    if (!existsSync(join(dirname(path), files.run))) plainNames(history, { ...renaming, operations });
    return history;
  } catch (error) {
    if (error instanceof Error && 'code' in error)
      throw new UsageError(`cannot read '${path}': ${error.message}`, { cause: error });
    throw error;
  }
}

async function traceOf(history: History, directory: string): Promise<Iterable<string>> {
  const run = await readRunRecord(directory);
  const verdict = await readVerdictRecord(directory);
  const schedule = await readActions(directory);
  const facts = factsOf(history, {
    run: run.ok ? run.record : undefined,
    schedule,
    observations: await observationsIn(directory),
  });
  return traceText({ history, facts, diagnosis: verdict.ok ? verdict.record.diagnosis : undefined });
}

/** @throws UsageError */
function keyNamed(given: string, { keys, key }: History): Value {
  const known = [...new Set(key)].filter((id) => id >= 0).map((id) => keys.get(id));
  const found = known.find((value) => value === given || JSON.stringify(value) === given);
  if (found === undefined) throw unknownName('key', given, known.map(String));
  return found;
}

function* inLines(lines: Iterable<string>): Generator<string, void, undefined> {
  for (const line of lines) yield `${line}\n`;
}

const chunkLength = 64 * 1024;

/** False after a failed write, whose effect on the exit code is decided in exit.ts. */
const drained = (): Promise<boolean> =>
  once(process.stdout, 'drain').then(
    () => true,
    () => false,
  );

async function printBytes(chunks: AsyncIterable<Buffer>): Promise<void> {
  for await (const chunk of chunks) if (!process.stdout.write(chunk) && !(await drained())) return;
}

async function print(texts: Iterable<string>): Promise<void> {
  let chunk = '';
  for (const text of texts) {
    chunk += printable(text);
    if (chunk.length < chunkLength) continue;
    if (!process.stdout.write(chunk) && !(await drained())) return;
    chunk = '';
  }
  process.stdout.write(chunk);
}
