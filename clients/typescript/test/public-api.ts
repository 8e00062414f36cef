// Describes the public API as statements that remain true after compatible changes. As a script, prints them.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { ParameterDeclaration } from "typescript/ast";
import {
  API,
  type Checker,
  ModifierFlags,
  type Symbol as NamedSymbol,
  type Signature,
  SymbolFlags,
  type Type,
  TypeFormatFlags,
  type TypeParameter,
} from "typescript/sync";

export const PROJECT = fileURLToPath(new URL("../..", import.meta.url));

/** Describes the built package in a directory. */
export async function describe(directory: string): Promise<Set<string>> {
  const manifest = JSON.parse(readFileSync(resolve(directory, "package.json"), "utf8"));
  const values = Object.keys(await import(pathToFileURL(resolve(directory, manifest.exports["."].default)).href));
  const declarations = resolve(directory, manifest.exports["."].types);
  const api = new API({ cwd: PROJECT });
  try {
    const { options } = api.parseConfigFile(resolve(PROJECT, "tsconfig.json"));
    const { checker } = api.createProgram([declarations], options).getProject();
    const entry = checker.getSymbolOfSourceFile(declarations);
    assert(entry, `${declarations} is not a module`);
    return new Set([
      `package ${manifest.name}`,
      `requires Node ${manifest.engines.node}`,
      ...new Description(checker, entry).statements(values),
    ]);
  } finally {
    api.close();
  }
}

class Description {
  readonly #checker: Checker;
  readonly #exports = new Map<string, NamedSymbol>();

  constructor(checker: Checker, entry: NamedSymbol) {
    this.#checker = checker;
    for (const symbol of checker.getExportsOfModule(entry)) {
      this.#exports.set(symbol.name, symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol);
    }
  }

  /** Takes the names that exist at run time. Users cannot construct the other classes. */
  *statements(values: string[]): Iterable<string> {
    for (const [name, symbol] of this.#exports) {
      if (values.includes(name)) yield* this.#value(name, this.#checker.getTypeOfSymbol(symbol));
      if (!(symbol.flags & SymbolFlags.Type)) continue;
      const type = this.#checker.getDeclaredTypeOfSymbol(symbol);
      const parameters = type.isClassOrInterface() ? type.getLocalTypeParameters() : type.getAliasTypeArguments();
      yield `export type ${name}${this.#generics(parameters.filter((each) => each.isTypeParameter()))}`;
      if (symbol.flags & SymbolFlags.Class) {
        yield* this.#bases(name, type);
        yield* this.#members(name, type);
      } else if (symbol.flags & SymbolFlags.Interface) {
        yield* this.#fields(name, type);
      } else {
        yield* this.#input(name, type, TypeFormatFlags.InTypeAlias);
      }
    }
  }

  *#value(name: string, type: Type): Iterable<string> {
    yield `export value ${name}`;
    for (const signature of type.getConstructSignatures()) {
      if (isAccessible(signature.declaration)) yield* this.#signature(`new ${name}`, signature);
    }
    for (const signature of type.getCallSignatures()) yield* this.#signature(name, signature);
    yield* this.#members(`static ${name}`, type);
  }

  *#bases(name: string, type: Type): Iterable<string> {
    for (const base of type.getBaseTypes() ?? []) {
      if (!this.#isInternal(base)) yield `${name} extends ${this.#format(base)}`;
      yield* this.#bases(name, base);
    }
  }

  *#members(owner: string, type: Type): Iterable<string> {
    for (const member of type.getProperties()) {
      if (!isOwn(member) || member.name.includes("#") || !isAccessible(member.declarations[0])) continue;
      // The compiler numbers the names of symbols.
      const path = `${owner}.${member.name.replace(/^__@(\w+)@\d+$/, "[$1]")}`;
      const memberType = this.#checker.getTypeOfSymbol(member);
      if (member.flags & SymbolFlags.Method) {
        for (const signature of memberType.getCallSignatures()) yield* this.#signature(path, signature);
      } else {
        yield `${path}: ${this.#format(memberType)}`;
      }
    }
  }

  /** Users only receive read-only fields, and supply the others. */
  *#fields(owner: string, type: Type): Iterable<string> {
    const required = [];
    for (const field of type.getProperties()) {
      const fieldType = this.#checker.getTypeOfSymbol(field);
      if (this.#checker.isReadonlySymbol(field)) {
        yield `${owner}.${field.name}: ${this.#format(fieldType)}`;
      } else {
        yield* this.#input(`${owner}.${field.name}`, fieldType);
        if (!(field.flags & SymbolFlags.Optional)) required.push(field.name);
      }
    }
    yield `${owner} requires (${required.sort().join(", ")})`;
    const indexed = type.getStringIndexType();
    if (indexed) yield `${owner}[string]: ${this.#format(indexed)}`;
  }

  *#signature(path: string, signature: Signature): Iterable<string> {
    const required = [];
    for (const [index, parameter] of signature.getParameters().entries()) {
      const declaration = parameter.valueDeclaration?.resolve() as ParameterDeclaration;
      const position = `${declaration.dotDotDotToken ? "..." : ""}${index + 1}`;
      yield* this.#input(`${path}(${position})`, this.#checker.getTypeOfSymbol(parameter));
      if (!declaration.questionToken && !declaration.dotDotDotToken) required.push(position);
    }
    yield `${path} requires (${required.join(", ")})`;
    yield `${path}${this.#generics(signature.getTypeParameters())} returns ${this.#format(signature.getReturnType())}`;
  }

  /** Each alternative has its own statement, so that more can be added. */
  *#input(path: string, type: Type, flags = TypeFormatFlags.None): Iterable<string> {
    for (const each of type.isUnionType() ? type.getTypes() : [type]) {
      if (each.isIntersectionType() || (this.#isInternal(each) && each.getProperties().length > 0)) {
        yield* this.#fields(path, each);
      } else {
        yield `${path} accepts ${this.#format(each, flags)}`;
      }
    }
  }

  #isInternal(type: Type): boolean {
    const symbol = type.getSymbol();
    return symbol !== undefined && isOwn(symbol) && !this.#exports.has(symbol.name);
  }

  #generics(parameters: readonly TypeParameter[]): string {
    const clause = (keyword: string, type: Type | undefined) => (type ? ` ${keyword} ${this.#format(type)}` : "");
    const formatted = parameters.map(
      (each) => this.#format(each) + clause("extends", each.getConstraint()) + clause("=", each.getDefault()),
    );
    return formatted.length > 0 ? `<${formatted.join(", ")}>` : "";
  }

  #format(type: Type, flags = TypeFormatFlags.None): string {
    return this.#checker.typeToString(type, undefined, flags | TypeFormatFlags.NoTruncation);
  }
}

function isOwn(symbol: NamedSymbol): boolean {
  return symbol.declarations.some((declaration) => /\/dist\/(?!.*node_modules)/.test(declaration.path));
}

function isAccessible(declaration: Signature["declaration"]): boolean {
  const node = declaration?.resolve();
  const modifiers = node && "modifierFlags" in node ? Number(node.modifierFlags) : ModifierFlags.None;
  return !(modifiers & ModifierFlags.NonPublicAccessibilityModifier);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) console.log([...(await describe(PROJECT))].sort().join("\n"));
