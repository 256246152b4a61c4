import { writeSync } from 'node:fs';
import maxRegister from '../../../../checkers/user-model/max-register.ts';

/** A model whose step signals that it was reached and then never returns. */
export default {
  ...maxRegister,
  step() {
    // Not process.stderr, which stops working if Ctrl-C ends the step inside a write.
    writeSync(2, 'stepping\n');
    for (;;);
  },
};
