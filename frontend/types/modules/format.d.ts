// The modules of static/format that have no JSDoc, as far as checked files use them.

declare module '*/amounts.js' {
  interface AmountOptions {
    currency?: string | null;
    zero?: boolean;
    fits?: (amount: number) => boolean;
    decimal?: string | null;
  }
  function readAmount(text: string, options?: AmountOptions):
    { amount?: number; problem?: string; choices?: number[] };
  function decimalSignOf(text: string, currency: string | null, amount: number): string;
  function decimalSignIn(texts: Iterable<string>): string | null;
  function formatForField(amount: number, currency?: string | null): string;
}

declare module '*/csv.js' {
  const CSV_BEGIN: string;
  const FORMULA: RegExp;
  function csvLine(cells: unknown[]): string;
}

declare module '*/dates.js' {
  type ReadTime = { at: number; note?: string; problem?: undefined }
    | { at?: undefined; note?: undefined; problem: string };
  function readLocalTime(text: string): ReadTime;
  function readWrittenTime(text: string,
    options: { order?: string | null; timeOfDay: string; day?: string; now?: number | null },
  ): ReadTime & { choices?: { order: string; at: number }[] };
  function localTimeOf(unixSeconds: number): string;
  function dateOrderIn(times: Iterable<string>): string | null;
  function daysAfter(unixSeconds: number, days: number): number;
  function eveningAfter(unixSeconds: number, days: number): number;
}

declare module '*/locale.js' {
  function locale(): string;
  function decimalsOf(currency: string | null): number;
  function formatChoices(items: string[]): string;
  function formatDay(unixSeconds: number, timeZone: string | undefined): string;
  function formatEventTime(unixSeconds: number, timeZone: string | undefined): string;
  function formatDuration(wholeSeconds: number): string;
  function formatRelative(seconds: number): string;
  function formatFullMinute(unixSeconds: number): string;
  function formatFullTime(unixSeconds: number): string;
  function formatTime(unixSeconds: number): string;
  function formatMilliseconds(milliseconds: number): string;
  function formatTenths(number: number): string;
  function formatMinute(unixSeconds: number): string;
  function formatMoney(amount: number, currency?: string | null): string;
  function formatMoneyBriefly(amount: number, currency?: string | null): string;
  function formatPrice(amount: number, currency?: string | null): string;
  function formatPercent(number: number): string;
  function formatWhole(number: number): string;
}

declare module '*/text.js' {
  function bytesOf(text: string): Uint8Array;
  function shortened(text: string, most: number): string;
  function toBase64url(bytes: Uint8Array): string;
  function fromHex(digits: string): Uint8Array;
  function toHex(bytes: Uint8Array): string;
}
