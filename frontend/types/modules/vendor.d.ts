// The modules of static/vendor that have no JSDoc, as far as checked files use them.

declare module '*/papaparse.js' {
  type Step = {
    data: string[]; errors: { type: string }[]; meta: { cursor: number; delimiter: string };
  };
  const papaparse: {
    parse(text: string, options: {
      delimiter?: string;
      delimitersToGuess: string[];
      newline: string;
      quoteChar: string;
      skipEmptyLines: 'greedy';
      step: (line: Step, parser: { abort(): void }) => void;
    }): void;
  };
  export default papaparse;
}

declare module '*/fflate.js' {
  interface PackedFile {
    name: string;
    ondata: (error: Error | null, piece: Uint8Array) => void;
    start(): void;
  }
  const fflate: {
    unzipSync(bytes: Uint8Array, options: {
      filter: (file: { name: string; originalSize: number }) => boolean;
    }): Record<string, Uint8Array>;
    Unzip: new (onFile: (file: PackedFile) => void) => {
      register(decoder: unknown): void;
      push(piece: Uint8Array, isLast: boolean): void;
    };
    UnzipInflate: unknown;
  };
  export default fflate;
}

declare module '*/saxen.js' {
  function decode(text: string): string;
  class Parser {
    on(event: 'openTag', take: (name: string, read: () => Record<string, string>) => void): void;
    on(event: 'closeTag' | 'text' | 'cdata', take: (nameOrText: string) => void): void;
    parse(xml: string): void;
  }
}

declare module '*/numfmt.js' {
  function format(pattern: string, value: number, options: { throws: boolean }): string;
  function getFormatFromId(id: number): string;
  function getFormatInfo(pattern: string): {
    type: string; isDate: boolean; isPercent: boolean; maxDecimals: number; scale: number;
  };
  function isValidFormat(pattern: string): boolean;
  function round(number: number, places: number): number;
}

declare module '*/cbor.js' {
  /** Of a map: the map, and the number of its bytes. */
  function decodePartialCBOR(bytes: Uint8Array, at: number):
    [Map<string | number, unknown>, number];
}
