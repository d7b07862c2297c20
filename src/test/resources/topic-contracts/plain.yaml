id: plain@1
types: [counted]
reads:
  - { field: article, type: string }
