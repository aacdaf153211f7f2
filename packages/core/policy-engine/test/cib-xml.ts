/** Returns the XML of a primitive, for inputs that can be expressed only as CIB XML. */
export const primitive = (id: string, inner = ''): string =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy">${inner}</primitive>`;

/** Returns the integers from 0 to `count - 1`. */
export const numbers = (count: number): number[] => Array.from({ length: count }, (_unused, index) => index);
