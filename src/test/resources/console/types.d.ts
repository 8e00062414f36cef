// The types that the modules share. Browsers do not load this file.

type Query = Record<string, string | number | boolean | undefined | null>;

interface CallOptions {
  query?: Query;
  body?: object;
  signal?: AbortSignal;
  /** Milliseconds. */
  limit?: number;
  /** Whether to return the text and the version of the response. */
  raw?: boolean;
}

/** The route parsed from the URL. */
interface Place {
  page: string;
  names: string[];
  query: Record<string, string>;
}

/** Reads from the API until the page is left. */
type Read = (to: string, query?: Query, limitMillis?: number) => Promise<any>;

interface Page {
  /** The heading; the data is undefined until it is read. */
  title(place: Place, data?: any): string;
  load(place: Place, read: Read): Promise<any>;
  view(data: any, place: Place): any;
  /** Milliseconds between reads. */
  pause?: number;
}

/** The response of `GET /me`. */
interface Me {
  principal: string | null;
  role: string;
  rules: string[];
  authenticationRequired: boolean;
  version: string | null;
}

interface Field {
  id: string;
  label: string;
  hint?: string;
  value?: string;
  required?: boolean;
  options?: string[];
}

/** An action that is confirmed in a dialog. */
interface Question {
  title: string;
  text?: string;
  /** A name that the user must type to confirm. */
  name?: string;
  fields?: Field[];
  verb: string;
  danger?: boolean;
  /** Returns a notice for the user. */
  run(values: Record<string, string>): Promise<string | void>;
}

interface Column {
  head: string;
  cell(row: any): any;
  /** Whether there is something to show. */
  has(row: any): boolean;
  figure?: boolean;
}

/** The name of a field, or what to show. */
type Shown = string | ((row: any) => any);

/** A page that lists all resources of one kind. */
interface Listing {
  /** Its plural is the title, the path, and the field of the response. */
  kind: string;
  none?: string | (() => string);
  columns: (Column | false)[];
  filters?(): any;
  more?(data: any): any;
  /** Query parameters in addition to the filters. */
  query?: Query;
}

/** A node's metrics at one point in time. */
interface Sample {
  at: number;
  requests: number;
  ready: number | null;
  /** Metrics by name and tags, as Prometheus writes them. */
  metrics: Record<string, number>;
}

/** A title, the value between two samples, and its formatter. */
type Curve = [string, (now: Sample, before: Sample) => number | null, (value: number) => string];
