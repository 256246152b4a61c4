import { everyBugIsCaught } from './every-bug.ts';

everyBugIsCaught('snapshots and ledgers');
