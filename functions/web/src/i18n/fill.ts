export type Values = Record<string, string | number>;

/** Puts values into the places of a message: {name}, or {name|one|many} for a count with its noun. What has no value stays visible, so that it is noticed. */
export function fill(message: string, values?: Values): string {
  if (!values) return message;
  return message.replace(/\{(\w+)(?:\|([^|}]+)\|([^}]+))?\}/g, (place, name: string, one?: string, many?: string) => {
    if (!(name in values)) return place;
    return one ? `${values[name]} ${values[name] === 1 ? one : many}` : String(values[name]);
  });
}
