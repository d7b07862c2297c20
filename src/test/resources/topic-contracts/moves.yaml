id: moves@1
types: [move]
order: { key: partitionkey, mode: strict }
deliver-to: events
