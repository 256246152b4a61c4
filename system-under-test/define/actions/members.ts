import { parseDurationMs } from '../../contract/duration.ts';
import type { Json } from '../../contract/json.ts';
import type { Members } from '../../contract/members.ts';
import { type Compiler, responseVariables } from '../compiler.ts';
import { excerpt } from '../excerpt.ts';
import type { Definition } from '../validate-definition.ts';
import { type ActionSetting, compileAction } from './action.ts';

/** @throws the source's error for the first invalid template */
export function compileMembers(
  { members, headers, directory, tls }: Definition,
  compiler: Compiler,
): ((setting: ActionSetting) => Members) | undefined {
  if (members === undefined) return undefined;
  const timeoutMs = parseDurationMs(members.timeout)!;
  const scope = { compiler, headers, directory, timeoutMs, tls, names: [], followsRedirects: true };
  const list = members.list
    ? compileAction(['members', 'list'], members.list, scope)
    : compileAction(['members', 'request'], { ...members.request, succeeds: true }, scope);
  const voters = compiler.onResponse(['members', 'voters'], members.voters);

  function compileChange(change: 'remove' | 'add' | 'transfer'): (setting: ActionSetting) => Members['add'] {
    const run = compileAction(['members', change], members![change]!, { ...scope, names: ['node', 'peer', 'member'] });
    return (setting) => async (leader, candidate) => {
      await run(leader, { node: candidate.node, peer: candidate.peer, member: candidate.name }, setting);
    };
  }

  const remove = compileChange('remove');
  const add = compileChange('add');
  const transfer = members.transfer && compileChange('transfer');
  return (setting) => ({
    timeoutMs,
    startsFirst: members.startsFirst,
    async list(leader, _, peers) {
      const { response, description } = await list(leader, {}, setting);
      const given = await voters({ ...responseVariables(response), ...setting.globals });
      if (typeof given !== 'object' || given === null || Array.isArray(given)) {
        const found = excerpt(setting.redact(JSON.stringify(given) ?? 'nothing'));
        throw new Error(`expected the members as an object, got ${found} (${description})`);
      }
      const names = given as Readonly<Record<string, Json>>;
      return Object.entries(peers).flatMap(([node, peer]) => {
        const name = names[node] ?? names[peer];
        return name === undefined ? [] : [{ node, name, votes: true }];
      });
    },
    remove: remove(setting),
    add: add(setting),
    ...(transfer && { transfer: transfer(setting) }),
  });
}
