import { everyBugIsCaught } from './every-bug.ts';

everyBugIsCaught('large systems');
