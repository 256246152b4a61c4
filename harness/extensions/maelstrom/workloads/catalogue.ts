import type { StdioWorkload } from '../../../workloads/built-in.ts';
import type { Workload } from '../../../workloads/workload.ts';
import type { MaelstromSettings } from '../settings.ts';
import { settingsOf } from '../system.ts';
import { gCounter, pnCounter } from './counters.ts';
import { echo } from './echo.ts';
import { kafka } from './kafka.ts';
import { linKv } from './lin-kv.ts';
import { broadcast, gSet } from './sets.ts';
import { txnListAppend, txnRwRegister } from './txn.ts';
import { uniqueIds } from './unique-ids.ts';

const bySettings: Readonly<Record<string, (settings: MaelstromSettings) => Workload>> = {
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

export const maelstromWorkloads = Object.fromEntries(
  Object.entries(bySettings).map(([name, create]): [string, StdioWorkload] => [
    name,
    (options) => create(settingsOf(options)),
  ]),
);
