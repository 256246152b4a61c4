import { everyBugIsCaught } from './every-bug.ts';

everyBugIsCaught('other systems');
