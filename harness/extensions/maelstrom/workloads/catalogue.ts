import type { MaelstromSettings } from '../../../../system-under-test/contract/maelstrom.ts';
import { unknownName } from '../../../support/errors.ts';
import type { Workload } from '../../../workloads/workload.ts';
import { gCounter, pnCounter } from './counters.ts';
import { echo } from './echo.ts';
import { kafka } from './kafka.ts';
import { linKv } from './lin-kv.ts';
import { broadcast, gSet } from './sets.ts';
import { txnListAppend, txnRwRegister } from './txn.ts';
import { uniqueIds } from './unique-ids.ts';

/** Maelstrom's workloads. Their checkers must not depend on the settings, because `check` uses the defaults. */
export const maelstromWorkloads: Readonly<Record<string, (settings: MaelstromSettings) => Workload>> = {
  echo,
  'unique-ids': uniqueIds,
  broadcast,
  'g-set': gSet,
  'g-counter': gCounter,
  'pn-counter': pnCounter,
  'lin-kv': linKv,
  kafka,
  'txn-list-append': txnListAppend,
  'txn-rw-register': txnRwRegister,
};

/** @throws UsageError */
export function maelstromWorkload(name: string, settings: MaelstromSettings): Workload {
  if (Object.hasOwn(maelstromWorkloads, name)) return maelstromWorkloads[name]!(settings);
  throw unknownName('Maelstrom workload', name, Object.keys(maelstromWorkloads));
}
