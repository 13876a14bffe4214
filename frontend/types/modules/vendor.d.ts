// The modules of static/vendor that have no JSDoc, as far as checked files use them.

declare module '*/papaparse.js' {
  type Parsed<Data> = { data: Data; errors: unknown[]; meta: { cursor: number } };
  const papaparse: {
    parse(text: string, options: {
      delimiter: string;
      newline: string;
      quoteChar?: string;
      step?: (line: Parsed<string[]>, parser: { abort(): void }) => void;
    }): Parsed<string[][]>;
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
    strFromU8(bytes: Uint8Array): string;
    strToU8(text: string): Uint8Array;
    zipSync(files: Record<string, Uint8Array>, options: { level: number }): Uint8Array;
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

declare module '*/read-excel-file.js' {
  const readExcelFile: (bytes: Uint8Array) => Promise<{ sheet: string; data: unknown[][] }[]>;
  export default readExcelFile;
}
