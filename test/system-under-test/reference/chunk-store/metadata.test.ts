import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Response } from '../../../../system-under-test/kit/service/command.ts';
import {
  hostOf,
  replicaCountsFor,
  volumesOf,
} from '../../../../system-under-test/reference/chunk-store/chunks/volumes.ts';
import { MetadataMachine } from '../../../../system-under-test/reference/chunk-store/metadata/machine.ts';
import { withoutMoved, withSubstitutes } from '../../../../system-under-test/reference/chunk-store/metadata/moves.ts';
import type { MetadataOperation } from '../../../../system-under-test/reference/chunk-store/metadata/operation.ts';

/** The metadata, with a function that returns the response to an operation. */
function metadata() {
  const answers: Response[] = [];
  const machine = new MetadataMachine({ answered: (_, response) => answers.push(response), reached: () => undefined });
  const apply = (operation: MetadataOperation): Response => {
    const origin = { node: 'n1', incarnation: 1, request: 1 };
    machine.apply({ index: machine.applied + 1, term: 1 }, { origin, operation });
    return answers.at(-1)!;
  };
  const reserve = (): number => (apply({ op: 'reserve' }) as { readonly value: number }).value;
  const commit = (version: number, replaces: number | null = null, parts = [['n1/a', 'n2/a']]) =>
    apply({ op: 'commit', file: 'f', version, replaces, parts });
  return { machine, apply, reserve, commit };
}

const applied = { ok: true, value: true };
const notApplied = { ok: true, value: false };

test('a file has the version that was committed last, not the one started last', () => {
  const { machine, reserve, commit } = metadata();
  const first = reserve();
  const second = reserve();
  expect(commit(second)).toEqual(applied);
  expect(commit(first)).toEqual(applied);
  expect(machine.read('f')).toMatchObject({ version: first });
});

test('a conditional commit fails if the file has changed', () => {
  const { reserve, commit } = metadata();
  const first = reserve();
  const second = reserve();
  const third = reserve();
  expect(commit(first, 0)).toEqual(applied);
  expect(commit(second, 0)).toEqual(notApplied);
  expect(commit(third, first)).toEqual(applied);
});

test('a chunk is needed while its write may be committed, and as long as a file refers to it there', () => {
  const { machine, apply, reserve, commit } = metadata();
  const chunk = (version: number) => machine.statusOf({ file: 'f', part: 0, version }, 'n1/a');
  const first = reserve();
  const second = reserve();
  const late = reserve();
  expect(chunk(first)).toBe('reserved');
  commit(first);
  expect(chunk(first)).toBe('in-use');
  expect(machine.statusOf({ file: 'f', part: 0, version: first }, 'n3/a')).toBe('unneeded');
  commit(second);
  expect(chunk(first)).toBe('unneeded');
  apply({ op: 'revoke', upTo: late });
  expect(chunk(late)).toBe('unneeded');
  expect(commit(late)).toMatchObject({ ok: false, code: 'write-revoked', definite: true });
  expect(chunk(second)).toBe('in-use');
});

test('a machine restored from a snapshot behaves identically', () => {
  const { machine, reserve, commit } = metadata();
  commit(reserve());
  const open = reserve();
  const restored = metadata();
  restored.machine.restore(JSON.parse(JSON.stringify(machine.snapshot())));
  expect(restored.commit(open)).toEqual(commit(open));
  expect(restored.machine.digest).toBe(machine.digest);
  expect(restored.machine.loadOf('n1/a')).toBe(machine.loadOf('n1/a'));
});

const members = ['n1', 'n2', 'n3', 'n4', 'n5'];
const copies = replicaCountsFor(members.length).made;
const placed = fc
  .shuffledSubarray(members, { minLength: copies, maxLength: copies })
  .map((hosts) => hosts.map((host) => volumesOf(host)[0]!));

test('draining a node preserves the number of replicas, each on a distinct node', () => {
  const property = fc.property(placed, fc.constantFrom(...members), (part, host) => {
    const move = { host, copies };
    const both = withSubstitutes([part], move, members.flatMap(volumesOf));
    const [left] = withoutMoved(both, move);
    expect(both[0]).toEqual(expect.arrayContaining(part));
    expect(new Set(left!.map(hostOf)).size).toBe(copies);
    expect(left!.map(hostOf)).not.toContain(host);
  });
  fc.assert(property, { numRuns: 200, seed: 1 });
});
