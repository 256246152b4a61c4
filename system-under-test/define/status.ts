/** Reads the status of a node, for a system or one of its roles, from a response or from the result of a function. */
import type { NodeStatus } from '../contract/health.ts';
import type { HttpResponse } from '../contract/http.ts';
import type { StatusTemplate } from './common-fields.ts';
import { type Compiler, type Context, program, responseNames, responseVariables } from './compiler.ts';
import type { Status } from './definition.ts';
import { groupStatus, replicaStatus, termStatus } from './replica-status.ts';
import type { Field } from './source.ts';
import { warnOnce } from './warn-once.ts';

/** Resolves to undefined if the node is not ready. */
export type StatusReader = (node: string, response: HttpResponse, globals: Context) => Promise<NodeStatus | undefined>;

const expressionNames = ['ready', 'leads', 'term', 'group', 'applied', 'digest'] as const;

/** @throws the source's error for the first invalid expression */
export function compileStatusReader(field: Field, given: StatusTemplate, compiler: Compiler): StatusReader {
  const sources = expressionNames.flatMap((name) => {
    const expression = given[name];
    if (expression === undefined) return [];
    return { name, source: compiler.source([...field, name], expression, [...responseNames, 'node']) };
  });
  const fields = sources.map(({ name, source }) => `"${name}": ${source}`);
  const isReady = sources.find(({ name }) => name === 'ready')?.source ?? 'false';
  // The other expressions may fail on the response of a node that is not ready.
  const read = program(`(${isReady}) = true ? {${fields.join(', ')}} : {}`);
  const declared = (['applied', 'digest'] as const).filter((name) => given[name] !== undefined);
  const path = field.join('.');
  return async (node, response, globals) => {
    const variables = { ...responseVariables(response), node, ...globals };
    const { ready, leads, term, group, ...replica } = (await read(variables)) as Context;
    if (ready !== true) return undefined;
    if (given.group !== undefined && group === undefined)
      warnOnce(`${path}.group has no value, so the node counts as part of one common group`);
    return {
      id: node,
      ...(given.leads === undefined ? {} : { role: leads === true ? 'leader' : 'follower' }),
      ...(given.term === undefined ? {} : termStatus(term, leads === true)),
      ...groupStatus(group),
      ...replicaStatus(Object.fromEntries(declared.map((name) => [name, replica[name]]))),
    };
  };
}

export function statusOfResult(node: string, reported: Status): NodeStatus | undefined {
  if (typeof reported !== 'object') return reported === true ? { id: node } : undefined;
  const { leads, term } = reported as { readonly leads?: boolean; readonly term?: number };
  const isLeaderless = 'applied' in reported && !('leads' in reported);
  return {
    id: node,
    ...(!isLeaderless && { role: leads ? 'leader' : 'follower' }),
    ...(term === undefined ? {} : termStatus(term, leads === true)),
    ...groupStatus(reported.group),
    ...replicaStatus(reported),
  };
}
