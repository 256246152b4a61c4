import { sessionSimulators } from './sessions.ts';
import { testBothSides } from './simulator.ts';

for (const simulator of sessionSimulators) testBothSides(simulator);
