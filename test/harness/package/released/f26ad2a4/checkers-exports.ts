export type { CustomModel } from 'faultline/checkers';
