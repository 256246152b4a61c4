import { dirname } from 'node:path';
import type { History } from '../../../checkers/history/history.ts';
import { ABSENT } from '../../../checkers/history/history.ts';
import { linearizable } from '../../../checkers/linearizability/checker.ts';
import { models } from '../../../checkers/models/models.ts';
import { logToStderr } from '../command.ts';
import type { PropertyCheck } from './property-check.ts';

/** The workload `register` also deletes keys. In its runs, a register model stands for `kv`, which adds just that. */
export async function withRegisterDeletes<Check extends PropertyCheck>(
  property: Check,
  history: History,
  path: string,
): Promise<Check> {
  if (property.kind !== 'linearizable') return property;
  const { model, ...options } = property.checker.asks;
  const isRegister = ['register', 'cas-register'].some((name) => models.get(name) === model);
  if (!isRegister || ['delete', 'compare-and-delete'].every((f) => history.names.find(f) === ABSENT)) return property;
  const run = await (await import('../../store/layout.ts')).readRunRecord(dirname(path));
  if (!run.ok || run.record.workload !== 'register') return property;
  logToStderr(`note: the run deleted keys, so it is checked with the model kv instead of ${model.name}`);
  return { ...property, checker: linearizable('kv', options) };
}
