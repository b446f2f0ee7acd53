/** A rounded number such as `1,200`. `toLocaleString` would load 5 MiB of locale data. */
export function countText(count: number): string {
  return `${Math.round(count)}`.replace(/\B(?=(\d{3})+$)/g, ',')
}
