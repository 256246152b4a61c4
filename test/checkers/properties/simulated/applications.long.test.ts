import { applicationSimulators } from './applications.ts';
import { testBothSides } from './simulator.ts';

for (const simulator of applicationSimulators) testBothSides(simulator);
