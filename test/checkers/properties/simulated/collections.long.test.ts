import { collectionSimulators } from './collections.ts';
import { testBothSides } from './simulator.ts';

for (const simulator of collectionSimulators) testBothSides(simulator);
