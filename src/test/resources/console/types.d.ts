// The types that the modules share. Browsers do not load this file.

type Query = Record<string, string | number | boolean | undefined | null>;

interface CallOptions {
  query?: Query;
  body?: object;
  /** If-Match or If-None-Match. */
  conditions?: Record<string, string>;
  signal?: AbortSignal;
  /** Milliseconds. */
  limit?: number;
  /** Whether to return the text and the version of the response. */
  raw?: boolean;
  /** A key to try instead of the tab's. */
  bearer?: string;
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
  /** The actions beside the heading. */
  toolbar?(data: any, place: Place): any;
  /** Milliseconds between reads. */
  pause?: number;
  /** Whether the page shows findings, so that the diagnosis is read with it. */
  diagnosed?: boolean;
}

/** The response of `GET /me`. */
interface Me {
  principal: string | null;
  role: string;
  rules: string[];
  authenticationRequired: boolean;
  version: string | null;
  commit?: string | null;
  featureLevel: number;
}

interface Field {
  id: string;
  label: string;
  hint?: string;
  value?: string;
  required?: boolean;
  options?: string[];
  /** The placeholder. */
  example?: string;
  /** Read-only. */
  fixed?: boolean;
  /** The height of a text area. */
  lines?: number;
  /** Shares its row with other fields. */
  narrow?: boolean;
  /** Removes the spaces around what is typed. */
  trim?: boolean;
}

/** A setting of a queue or cache; `id` is its name in requests. */
interface Setting extends Field {
  /** Its name in responses, if that differs. */
  source?: string;
  /** Can be chosen only at creation. */
  immutable?: boolean;
  format?(value: any): string;
  /** `old` is the text that the field was given. */
  parse?(input: string, label: string, old?: string): unknown;
}

/** An action that is confirmed in a dialog. */
interface Question {
  title: string;
  text?: string;
  /** A name that the user must type to confirm. */
  name?: string;
  fields?: Field[];
  /** What the action will affect, one text or rendered content each. */
  affects?: any[] | ((values: Record<string, string>) => any[]);
  /** Reads what the dialog must show before it can be confirmed, and returns the members to replace. */
  prepare?(read: Read, report: (progress: string) => void): Promise<Partial<Question>>;
  verb: string;
  danger?: boolean;
  /** The page to open afterwards. */
  next?(values: Record<string, string>): string[];
  /** Returns a notice for the user: text or rendered content. `edited` has the ids of the changed fields. */
  run(values: Record<string, string>, edited: Set<string>, report: (progress: string) => void): Promise<any>;
}

interface Column {
  head: string;
  cell(row: any): any;
  /** What to sort and search by. */
  value(row: any): any;
  /** Whether there is something to show. */
  has(row: any): boolean;
  figure?: boolean;
  /** Cannot be sorted by. */
  fixed?: boolean;
}

/** The name of a field, or what to show. */
type Shown = string | ((row: any) => any);

/** A paginated list of the API. */
interface RowSource {
  of: string;
  /** The member of the response that has the rows. */
  field: string;
  query: Query;
  columns: Column[];
  /** If the API sorts and searches: its sort key for each column head. */
  sortKeys?: Record<string, string>;
  /** The largest page that the API returns. */
  limitMax?: number;
  /** Adds what the columns need and the list lacks. */
  complete?(rows: any[], read: Read): Promise<any[]>;
}

interface RowPage {
  rows: any[];
  cursor?: string;
  /** The number of rows scanned, if there are more. */
  truncatedAt?: number;
  /** The data groups that the API's order does not include. */
  missing?: string[];
}

/** A page that lists all resources of one kind. */
interface Listing extends Pick<RowSource, 'columns' | 'sortKeys' | 'limitMax' | 'complete'> {
  /** Its plural is the title, the path, and the field of the response. */
  kind: string;
  diagnosed?: boolean;
  none?: string | (() => string);
  filters?(): any;
  toolbar?(): any;
  /** Content above the list. */
  above?(): any;
  /** Query parameters in addition to the filters. */
  query?: Query;
}

/** The response of `GET /cluster/diagnosis`. Later versions may add codes and kinds of subjects. */
interface Diagnosis {
  status: string;
  missing: string[];
  findings: Finding[];
  /** The number of further findings, by code. */
  omitted: Record<string, number>;
}

interface Finding {
  code: string;
  severity: string;
  subject: Subject;
  sinceMillis: number;
  summary: string;
  remedy: string;
  /** The arguments of `holdfast`. */
  command?: string[];
  docs: string;
}

interface Subject {
  kind: string;
  name: string;
  group?: string;
  schedule?: string;
}

/** The reads of the diagnosis. Times are those of performance.now(). */
interface DiagnosisReading {
  report?: Diagnosis;
  readAt: number;
  /** Why the last read failed. */
  failure?: string;
  /** The start of the read in progress. */
  startedAt?: number;
  /** The earliest start of the next read. */
  due: number;
}

/** A page that a finding links to. */
interface Destination {
  /** Follows "Show". */
  label: string;
  to: string[];
  query?: Query;
}

/** The response of `GET .../history`. */
interface SampleHistory {
  intervalMillis: number;
  nowMillis: number;
  atMillis: number[];
  series: Record<string, number[]>;
}

/** One sample of a history. */
type SampleValues = (series: string) => number;

interface ChartDefinition {
  title: string;
  /** By label: the name of a series, or a value derived from several. */
  lines: Record<string, string | ((sample: SampleValues) => number)>;
  format?(value: number): string;
}

interface Tile {
  label: string;
  value: string;
  note?: string;
  href?: string;
}
