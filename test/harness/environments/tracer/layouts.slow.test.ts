/** Has the C compiler confirm the offsets, sizes and constants that TypeScript uses. */

import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import * as tracer from '../../../../harness/environments/tracer/protocol.ts';
import { callNumbers } from '../../../../harness/environments/tracer/system-calls.ts';
import * as lockstep from '../../../../harness/extensions/simulation/simulator/lockstep/layouts.ts';
import { root } from '../../../../harness/support/installation.ts';
import { commonFlags } from '../../../../harness/support/native-build.ts';
import { crossCompiler, crossCompileTracer, hasProgram } from './arm64/machine.ts';
import { canTrace, scratchDirectory } from './traced.ts';

interface Layout {
  readonly bytes: number;
  readonly offsets: Readonly<Record<string, number>>;
}

const memberOf = (name: string): string => name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

const claimsOfLayout = (type: string, { bytes, offsets }: Layout): string[] => [
  `sizeof(${type}) == ${bytes}`,
  ...Object.entries(offsets).map(([name, offset]) => `offsetof(${type}, ${memberOf(name)}) == ${offset}`),
];

const claimsOfEnum = (names: readonly string[]): string[] =>
  names.map((name, value) => `${name.toUpperCase().replaceAll('-', '_')} == ${value}`);

/** The compiler's errors about the C expressions that are false after `source` is included. */
async function errorsOf(source: string, claims: readonly string[], compiler = 'cc'): Promise<string> {
  const assertions = claims.map((claim) => `_Static_assert(${claim}, "${claim}");`);
  const input = [`#include "${source}"`, ...assertions].join('\n');
  const args = [...commonFlags, '-fsyntax-only', '-I', root, '-x', 'c', '-'];
  const { failed, message } = await execa(compiler, args, { input, reject: false });
  return failed ? `${message}` : '';
}

describe.runIf(canTrace)('TypeScript and C agree on', () => {
  test('the messages of the tracer', async () => {
    const { ruleMembers, wordBytes } = tracer;
    const ruleLayout = {
      bytes: wordBytes * ruleMembers.length,
      offsets: Object.fromEntries(ruleMembers.map((name, at) => [name, wordBytes * at])),
    };
    const claims = [
      ...claimsOfLayout('struct event', tracer.eventLayout),
      ...claimsOfLayout('struct command', tracer.commandLayout),
      ...claimsOfLayout('struct rule', ruleLayout),
      ...[tracer.actions, tracer.eventTypes, tracer.commandTypes].flatMap(claimsOfEnum),
    ];
    expect(await errorsOf('harness/environments/tracer/native/tracer.h', claims)).toBe('');
  });

  test.for([
    ['x86_64-linux-gnu-gcc', 0],
    [crossCompiler, 1],
  ] as const)('the numbers of the calls, for %s', async ([compiler, column], { skip }) => {
    skip(!hasProgram(compiler));
    // From 424 on, all architectures have the same numbers, and older headers lack some.
    const claims = Object.entries(callNumbers).flatMap(([name, numbers]) =>
      numbers[0] >= 424
        ? `${numbers[0]} == ${numbers[1]}`
        : column < numbers.length
          ? `SYS_${name} == ${numbers[column]}`
          : [],
    );
    expect(await errorsOf('harness/environments/tracer/native/tracer.h', claims, compiler)).toBe('');
  });

  test.runIf(process.arch === 'x64')('the messages of the conductor', async () => {
    const claims = [
      ...claimsOfLayout('Request', lockstep.requestLayout),
      ...claimsOfLayout('Reply', lockstep.replyLayout),
      ...claimsOfEnum(lockstep.kinds),
      `MAX_CONNECTIONS == ${lockstep.maxConnections}`,
    ];
    expect(
      await errorsOf('harness/extensions/simulation/simulator/lockstep/native/conductor/conductor.h', claims),
    ).toBe('');
  });

  test.runIf(process.arch === 'x64')('the undo log of a simulated server', async () => {
    const claims = claimsOfLayout('UndoRecord', lockstep.undoRecordLayout);
    expect(await errorsOf('harness/extensions/simulation/simulator/lockstep/native/preload/disk.c', claims)).toBe('');
  });
});

test.runIf(canTrace)('the compiler reports a wrong offset', async () => {
  const claims = claimsOfLayout('struct command', { ...tracer.commandLayout, offsets: { target: 0 } });
  expect(await errorsOf('harness/environments/tracer/native/tracer.h', claims)).toContain(
    'offsetof(struct command, target) == 0',
  );
});

test.runIf(canTrace && hasProgram(crossCompiler))(
  'the stubs for arm64 refer to nothing outside their section',
  async () => {
    const program = join(scratchDirectory(), 'tracer');
    await crossCompileTracer(program);
    const { stdout } = await execa`aarch64-linux-gnu-objdump --disassemble --section stubs ${program}`;
    const defined = stdout.match(/(?<=<)[\w.]+(?=>:)/g)!;
    expect(defined).toContain('stub_clock_gettime');
    expect(stdout.match(/(?<=<)[\w.]+/g)!.filter((name) => !defined.includes(name))).toEqual([]);
    expect(stdout).not.toContain('adrp');
    // Emulation would not show a missing barrier.
    expect(stdout).toMatch(/ldar.*dmb\s+ishld/s);
  },
);
