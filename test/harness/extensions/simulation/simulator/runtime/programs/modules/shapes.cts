const area = (side: number): number => side * side;
module.exports = { area };
