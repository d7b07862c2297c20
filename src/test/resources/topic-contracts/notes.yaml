id: notes@1
types: [note]
deliver-to: notes
