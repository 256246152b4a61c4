import type { System } from '../../contract/system.ts';
import { failTransaction, perform } from '../../kit/client/api-client.ts';
import { members } from '../../kit/service/members.ts';
import { servicePartsOf } from '../../kit/service/parts.ts';
import { optionDeclarations } from '../../kit/service/raft-options.ts';
import { bugs } from './bugs/index.ts';
import { program } from './program.ts';

const service = servicePartsOf(program);

/** The reference service: keys, ranges, transactions, sessions and locks on Raft. */
export const raftKv: System = {
  name: 'raft-kv',
  summary: 'a key-value store and lock service on Raft: linearizable reads, exactly-once sessions, fencing tokens',
  options: optionDeclarations,
  bugs: bugs.map(({ description }) => description),
  ...service,
  operations: {
    ...service.operations,
    'txn-abort': failTransaction,
    'list-txn-abort': failTransaction,
    'counter-txn-abort': failTransaction,
    'scan-prefix': perform,
    'scan-range': perform,
  },
  guarantees: { listings: { snapshot: 'page' } },
  members,
};
