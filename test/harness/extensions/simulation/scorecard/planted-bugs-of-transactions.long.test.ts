import { everyBugIsCaught } from './every-bug.ts';

everyBugIsCaught('transactions');
