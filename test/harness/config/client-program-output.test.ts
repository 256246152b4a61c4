import { expect, test } from 'vitest';
import { clientProgram } from '../../../harness/config/client-program.ts';

/** Starts a program that runs `script` on its first operation, and returns the result of that operation. */
async function readFrom(script: string): Promise<unknown> {
  const source = `console.log('{"type":"ready"}'); process.stdin.once('data', async () => { ${script} });`;
  const { connect, close, operations } = clientProgram({
    command: [process.execPath, '-e', source],
    operations: ['read'],
  });
  const program = await connect({ host: '127.0.0.1', port: 1, options: {} });
  try {
    return await operations.read!(program, { key: 'x' }, {} as never);
  } finally {
    await close!(program);
  }
}

const flood = (stream: string, megabytes: number): string =>
  `for (let i = 0; i < ${megabytes}; i++) await new Promise((done) => process.${stream}.write(Buffer.alloc(2 ** 20, 'x'), done));`;

test('a line longer than the limit terminates the program', async () => {
  await expect(readFrom(flood('stdout', 33))).rejects.toThrow('longer than the limit of 32 MB');
});

test('a long response is read completely, even if a chunk ends inside a character', async () => {
  const answer = `console.log(JSON.stringify({ id: 1, type: 'ok', value: '€'.repeat(300000) }) + '\\r');`;
  expect(await readFrom(answer)).toBe('€'.repeat(300_000));
});

test('only the end of standard error is kept', async () => {
  const script = `${flood('stderr', 4)} process.stderr.write('the end\\n\\n', () => process.exit(7));`;
  await expect(readFrom(script)).rejects.toThrow(/exit code 7: x{1,2000}the end$/);
});

test('a result outside `value` is an error, but an echo of the request is not', async () => {
  const reply = (fields: string) => readFrom(`console.log(JSON.stringify({ id: 1, type: 'ok', ${fields} }));`);
  const [echoed] = await Promise.all([
    reply("operation: 'read', key: 'x', value: 5"),
    expect(reply('result: 5')).rejects.toThrow("expected the result in 'value', found the field 'result'"),
  ]);
  expect(echoed).toBe(5);
});

test("a program can implement a workload's own operations", async () => {
  const source = `console.log('{"type":"ready"}');
    process.stdin.once('data', (line) => console.log(JSON.stringify({ id: 1, type: 'ok', value: JSON.parse(line) })));`;
  const { connect, close, ownOperations } = clientProgram({
    command: [process.execPath, '-e', source],
    operations: [],
    ownOperations: ['book'],
  });
  const program = await connect({ host: '127.0.0.1', port: 1, options: {} });
  const given = await ownOperations!.book!(program, { key: 7, value: undefined }, {} as never);
  await close!(program);
  expect(given).toEqual({ id: 1, operation: 'book', key: 7 });
});
