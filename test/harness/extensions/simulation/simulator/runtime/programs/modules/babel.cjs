Object.defineProperty(exports, '__esModule', { value: true });
exports.default = 'inner';
exports.named = 1;
exports.change = () => exports.named++;
