/** At most so many characters. Half a surrogate pair would come back changed from the API server, and be written again for ever. */
export const shorten = (text: string, most: number): string =>
  (text.length > most ? `${text.slice(0, most - 1)}…` : text).toWellFormed();
